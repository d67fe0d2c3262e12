import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  // The scripts of the board share one object, and mdBook defines the path.
  { languageOptions: { globals: { ...globals.browser, Faultline: "writable", path_to_root: "readonly" } } },
  { files: ["checker/tests/**", "checker/dev/book/**", ".ci/**"], languageOptions: { globals: globals.node } },
];
