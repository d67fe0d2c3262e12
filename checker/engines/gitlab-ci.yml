# Grades a class on GitLab CI. Copy this file to .gitlab-ci.yml in a *private* project with the course, and start a pipeline
# manually. Logs and artifacts contain the points of every student.
#
# Settings > CI/CD > Variables:
#   COURSE_SECRET   the course's secret, from `openssl rand -hex 32`. Its type must be File, so that the variable contains
#                   the path of a file with the secret. Make it protected
#   SUBMISSIONS     the URL of a repository that the job can clone, with one folder or zip archive per student
stages: [grade, merge]

default:
  # This image contains cargo and git. If your runners start containers, see README.md for what the sandbox needs.
  image: rust:1.100.1-bookworm

workflow:
  rules:
    - if: $CI_PIPELINE_SOURCE == "web"

grade:
  stage: grade
  # CI_NODE_INDEX goes from 1 to CI_NODE_TOTAL, like shards.
  parallel: 5
  timeout: 4h
  retry:
    max: 2
    # From GitLab 19, you can add stuck_pending_with_matching_runners and no_updates_running. Older versions reject them.
    when: [runner_system_failure]
  # The results of an earlier attempt, from which a retry continues.
  cache:
    key: grades-$CI_PIPELINE_ID-$CI_NODE_INDEX
    paths: [grades/]
    when: always
  script:
    - git clone --depth 1 "$SUBMISSIONS" "$CI_BUILDS_DIR/class-$CI_JOB_ID"
    - cargo checker grade "$CI_BUILDS_DIR/class-$CI_JOB_ID"/* --course-secret "$COURSE_SECRET"
      --shard "$CI_NODE_INDEX/$CI_NODE_TOTAL" --out "grades/shard-$CI_NODE_INDEX"
  after_script:
    - rm -rf "$CI_BUILDS_DIR/class-$CI_JOB_ID"
  artifacts:
    public: false
    paths: [grades/]

merge:
  stage: merge
  # This waits for all five: https://docs.gitlab.com/ci/yaml/#needs
  needs: [grade]
  script:
    - cargo checker grade merge grades/shard-* --course-secret "$COURSE_SECRET" --out grades
  artifacts:
    # The reports explain a merge that ends with exit code 5.
    when: always
    public: false
    paths: [grades/]
    reports:
      junit: grades/junit.xml
