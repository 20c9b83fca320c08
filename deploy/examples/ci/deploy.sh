#!/bin/sh
# Deploys the compose project of this folder from CI. The main branch is the live stack. Each other branch has its own.
#   deploy.sh up BRANCH      deploys the branch
#   deploy.sh down BRANCH    removes the stack of a branch that is gone, with its volumes
# The compose file gets the branch's host name as DOMAIN. docs/ci.md of skein explains the variables.
# To get no alerts for branches, run this once: skein alert mute --for forever --stack 'shop-*'
set -eu

die() {
  printf 'deploy.sh: %s\n' "$1" >&2
  exit 2
}

[ $# = 2 ] && [ -n "$2" ] || die 'usage: deploy.sh up|down BRANCH'
action=$1
branch=$2
: "${DEPLOY_STACK:?the name of the live stack, such as shop}"
: "${DEPLOY_MANAGERS:?the addresses of the managers, such as ssh://skein@h1 ssh://skein@h2}"
: "${DEPLOY_KNOWN_HOSTS:?the host keys of the managers, as lines of known_hosts}"
: "${DEPLOY_SSH_KEY:?the private key of a grant}"
case $action in up | down) ;; *) die 'usage: deploy.sh up|down BRANCH' ;; esac

if [ "$branch" = "${DEPLOY_MAIN_BRANCH:-main}" ]; then
  [ "$action" = up ] || die 'this script never removes the live stack'
  stack=$DEPLOY_STACK
  DOMAIN=${DEPLOY_DOMAIN:?the host name of the live stack}
  guard=--keep-data
else
  # A preview's data is disposable. The data of a removed preview, left on a dead host, must not stop the others.
  guard=
  # A branch's name can be any text. Its first letters are for people, and the hash of all of it keeps branches apart.
  label=$(node -e '
    const branch = require("node:fs").readFileSync(0);
    const hash = require("node:crypto").createHash("sha256").update(branch).digest("hex");
    const words = branch.toString().toLowerCase().replace(/[^a-z0-9]+/g, "-");
    const label = words.slice(0, 12) + "-" + hash.slice(0, 16);
    console.log(label.replace(/-+/g, "-").replace(/^-/, ""));
  ' <<END
$branch
END
  )
  stack=$DEPLOY_STACK-$label
  DOMAIN=$label.${DEPLOY_PREVIEW_DOMAIN:?the domain under which each branch gets a name}
fi
export DOMAIN

# The key, the context and the command live in a folder that goes at the end. The runner's own settings are not touched.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
mkdir "$work/bin"
(umask 077 && printf '%s\n' "$DEPLOY_SSH_KEY" | tr -d '\r' >"$work/key")
printf '%s\n' "$DEPLOY_KNOWN_HOSTS" | tr -d '\r' >"$work/known_hosts"
# Otherwise a compose file could put the key into a service.
unset DEPLOY_SSH_KEY SKEIN_HOST DOCKER_HOST

cat >"$work/ssh_config" <<END
IdentityFile "$work/key"
IdentitiesOnly yes
IdentityAgent none
UserKnownHostsFile "$work/known_hosts"
GlobalKnownHostsFile /dev/null
StrictHostKeyChecking yes
BatchMode yes
END
ssh=$(command -v ssh) || die 'ssh is missing: install openssh-client'
cat >"$work/bin/ssh" <<END
#!/bin/sh
exec "$ssh" -F "$work/ssh_config" "\$@"
END
chmod +x "$work/bin/ssh"
export PATH="$work/bin:$PATH" XDG_CONFIG_HOME="$work/config" SKEIN_CONTEXT="${DEPLOY_CONTEXT:-ci}"

if [ -n "${DEPLOY_PACKAGE:-}" ]; then
  # npm would take ci/skein-cli.tgz for a repository on GitHub.
  case $DEPLOY_PACKAGE in /* | *://*) ;; *) DEPLOY_PACKAGE=./$DEPLOY_PACKAGE ;; esac
  npm install --global --prefix "$work" --ignore-scripts --no-audit --no-fund --loglevel=error "$DEPLOY_PACKAGE"
fi
command -v skein >/dev/null || die 'skein is missing: set DEPLOY_PACKAGE to the path of skein-cli-VERSION.tgz'

set -f
# shellcheck disable=SC2086 # Each word is an address.
skein context create "$SKEIN_CONTEXT" $DEPLOY_MANAGERS >/dev/null

if [ "$action" = up ]; then
  skein stack deploy --yes --prune ${guard:+"$guard"} --skip-older --rollback-on-failure "$stack"
else
  skein --context "$SKEIN_CONTEXT" stack rm --yes --volumes --project-data "$stack"
fi
