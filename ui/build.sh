#!/bin/sh
# Bundles the web page into dist/ui. The terminal becomes a file of its own, which only a shell loads.
set -e
cd "$(dirname "$0")/.."
rm -rf dist/ui
node_modules/.bin/esbuild ui/main.tsx ui/style.css --bundle --splitting --minify --format=esm --target=es2022 \
  --outdir=dist/ui --log-level=warning
cp ui/index.html ui/icon.svg dist/ui
(cd node_modules && tail -n +1 preact/LICENSE @xterm/xterm/LICENSE @xterm/addon-fit/LICENSE) >dist/ui/licenses.txt
