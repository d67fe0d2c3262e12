//! Each editor reads its own file, and all must keep rust-analyzer from checking the whole course.

use anyhow::Result;
use serde_json::{Map, Value, json};

#[test]
fn every_editor_checks_only_the_saved_package() -> Result<()> {
    let mut settings: Value = toml::from_str(include_str!("../../../../rust-analyzer.toml"))?;
    assert_eq!(settings["check"]["workspace"], false);
    // rust-analyzer warns about this key in that file.
    assert!(settings["cachePriming"].is_null());
    settings["cachePriming"] = json!({ "enable": false });

    let helix: Value = toml::from_str(include_str!("../../../../.helix/languages.toml"))?;
    assert_eq!(
        helix["language-server"]["rust-analyzer"]["config"],
        settings
    );

    let zed: Value = serde_json::from_str(include_str!("../../../../.zed/settings.json"))?;
    assert_eq!(
        zed["lsp"]["rust-analyzer"]["initialization_options"],
        settings
    );

    let dotted: Map<_, _> =
        serde_json::from_str(include_str!("../../../../.vscode/settings.json"))?;
    let mut vscode = json!({});
    for (key, value) in dotted {
        *key.split('.').fold(&mut vscode, |table, it| &mut table[it]) = value;
    }
    assert_eq!(vscode["rust-analyzer"], settings);
    Ok(())
}
