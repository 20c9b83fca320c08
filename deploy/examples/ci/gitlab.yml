# Copy this file to .gitlab-ci.yml, and deploy.sh to ci/. Set DEPLOY_KNOWN_HOSTS in the project's variables.
# Set DEPLOY_SSH_KEY twice: protected for the environment production, and with the other key for preview/*.
default:
  image: node:26
variables:
  DEPLOY_STACK: shop
  DEPLOY_DOMAIN: shop.example.com
  DEPLOY_PREVIEW_DOMAIN: preview.example.com
  DEPLOY_MANAGERS: ssh://skein@h1.example.com ssh://skein@h2.example.com ssh://skein@h3.example.com
  DEPLOY_PACKAGE: ./ci/skein-cli-1.3.0.tgz
  DEPLOY_MAIN_BRANCH: $CI_DEFAULT_BRANCH
  # With the whole history, a repeated job sees that a later commit runs.
  GIT_DEPTH: "0"

production:
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  resource_group: production
  environment: production
  script: ci/deploy.sh up "$CI_COMMIT_BRANCH"

preview:
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
  resource_group: preview-$CI_COMMIT_REF_SLUG
  environment:
    name: preview/$CI_COMMIT_REF_NAME
    on_stop: remove preview
  script: ci/deploy.sh up "$CI_COMMIT_BRANCH"

# GitLab starts this job when the branch is deleted. So it takes the script from the default branch.
remove preview:
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
      when: manual
      allow_failure: true
  resource_group: preview-$CI_COMMIT_REF_SLUG
  environment:
    name: preview/$CI_COMMIT_REF_NAME
    action: stop
  variables:
    GIT_STRATEGY: none
  script:
    - cd "$(mktemp -d)"
    - git clone --quiet --depth 1 "$CI_REPOSITORY_URL" .
    - ci/deploy.sh down "$CI_COMMIT_BRANCH"
