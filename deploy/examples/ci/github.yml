# Copy this file to .github/workflows/deploy.yml, and deploy.sh to ci/.
name: deploy
on:
  push:
    branches: ["**"]
  delete:
permissions:
  contents: read
jobs:
  deploy:
    if: github.event_name == 'push' || github.event.ref_type == 'branch'
    runs-on: ubuntu-latest
    # Each environment has its own DEPLOY_SSH_KEY. Allow only the main branch to use production.
    environment: ${{ github.event_name == 'push' && github.ref_name == 'main' && 'production' || 'preview' }}
    concurrency: deploy-${{ github.event_name == 'push' && github.ref_name || github.event.ref }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # With the whole history, a repeated job sees that a later commit runs.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      # The branch's name arrives as a variable, so that no shell reads it as code.
      - run: ci/deploy.sh "$ACTION" "$BRANCH"
        env:
          ACTION: ${{ github.event_name == 'push' && 'up' || 'down' }}
          BRANCH: ${{ github.event_name == 'push' && github.ref_name || github.event.ref }}
          DEPLOY_STACK: shop
          DEPLOY_DOMAIN: shop.example.com
          DEPLOY_PREVIEW_DOMAIN: preview.example.com
          DEPLOY_MANAGERS: ssh://skein@h1.example.com ssh://skein@h2.example.com ssh://skein@h3.example.com
          DEPLOY_PACKAGE: ./ci/skein-cli-1.3.0.tgz
          DEPLOY_KNOWN_HOSTS: ${{ vars.DEPLOY_KNOWN_HOSTS }}
          DEPLOY_SSH_KEY: ${{ secrets.DEPLOY_SSH_KEY }}
