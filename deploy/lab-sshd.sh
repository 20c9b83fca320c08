# The shape that gives a host of deploy/lab.sh Debian's sshd and the account of grants. deploy/lab.sh sources this file.
# sshd has a /run and files of accounts of its own, so this machine gets neither the account nor a port.
# shellcheck shell=bash

SSHD_ROOT=/var/cache/skein-test/sshd

# shape_sshd HOST [yes|no]: with PAM, or without
shape_sshd() {
  local own=$STATE/ssh/$1 etc=$STATE/$1/etc key=$STATE/ssh/$1/host_key program dir
  "$here/deploy/sshd.sh" || die "cannot fetch Debian's sshd"
  install -d -m 755 "$STATE/ssh" "$own" "$own/home" "$own/run" "$etc"
  [ -e "$key" ] || ssh-keygen -q -t ed25519 -N '' -f "$key"
  printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'sshd:x:64001:65534::/run/sshd:/bin/false' \
    "skein:x:64000:65534:skein grants:$own/home:/bin/sh" >"$etc/passwd"
  printf '%s:*:20000::::::\n' root sshd skein >"$etc/shadow"
  chmod 644 "$etc/passwd"
  cat >"$own/config" <<CONFIG
HostKey $key
PidFile /run/sshd.pid
UsePAM ${2:-yes}
PasswordAuthentication no
KbdInteractiveAuthentication no
AcceptEnv *
Subsystem sftp $SSHD_ROOT/usr/lib/openssh/sftp-server
CONFIG
  # Newer versions consist of several programs.
  for program in session auth; do
    [ ! -e "$SSHD_ROOT/usr/lib/openssh/sshd-$program" ] ||
      echo "Sshd${program^}Path $SSHD_ROOT/usr/lib/openssh/sshd-$program" >>"$own/config"
  done
  (
    # So that it ends with the host.
    for dir in $(cgroup_dirs "$1/daemon"); do echo "$BASHPID" >"$dir/cgroup.procs"; done
    nsenter --net="/run/netns/$NAME-$1" --uts="$RUN/uts/$1" unshare --mount sh -ec "
      mount --bind $etc/passwd /etc/passwd
      mount --bind $etc/shadow /etc/shadow
      mount -t tmpfs -o mode=755 tmpfs $own/run
      mkdir -p $own/run/sshd $own$RUN/$1
      mount --bind $RUN/$1 $own$RUN/$1
      mount --no-mtab --rbind $own/run /run
      LD_LIBRARY_PATH=$(echo "$SSHD_ROOT"/usr/lib/*-linux-*) exec $SSHD_ROOT/usr/sbin/sshd -f $own/config -E $own/log"
  ) </dev/null >"$own/start.log" 2>&1 || die "$1: sshd did not start: $(cat "$own/start.log" "$own/log")"
  # The doctor makes skeind look for the account at once.
  curl -fsS --max-time "$READY_SECONDS" --unix-socket "$RUN/$1/skein.sock" -X POST http://localhost/skein/doctor/facts \
    -H 'content-type: application/json' -d '{"SkipLinks":true}' >/dev/null 2>&1 || true
}
