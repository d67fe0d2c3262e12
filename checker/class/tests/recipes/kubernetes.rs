//! `grade-on-kubernetes` and its manifest.

use yaml_rust2::YamlLoader;

use crate::lab::{Lab, recipe};
use crate::situations::{Assignment, Engine, situations};

#[derive(Default)]
struct Kubernetes;

impl Engine for Kubernetes {
    fn start(&mut self, lab: &Lab, assignment: Assignment) -> i32 {
        let arguments = assignment.arguments(lab);
        let code = lab.run(&format!(
            "\"$ENGINES/grade-on-kubernetes\" registry.example/faultline {arguments}"
        ));

        // Only an unfinished run leaves its volume, and no run leaves the secret.
        let count = |kind: &str| lab.path("cluster").join(kind).read_dir().unwrap().count();
        let volumes = usize::from(code != 0 && code != 5);
        let left = ["job", "pod", "secret", "persistentvolumeclaim"].map(count);
        assert_eq!(left, [0, 0, 0, volumes]);
        code
    }
}

situations!(Kubernetes);

#[test]
fn the_deadline_ends_an_attempt_and_not_the_job() {
    let objects = YamlLoader::load_from_str(&recipe("kubernetes.yaml")).unwrap();
    let job = &objects.last().unwrap()["spec"];
    assert!(job["activeDeadlineSeconds"].is_badvalue());
    assert!(
        job["template"]["spec"]["activeDeadlineSeconds"]
            .as_i64()
            .is_some()
    );
}
