#!/bin/sh
# Stands before rsync and find in PATH. A file beside it, named after a phase, keeps a move in that phase.
here=$(dirname "$0")
hold() { while [ -e "$here/$1" ]; do touch "$here/reached"; sleep 0.1; done; }
case "$*" in
  *--files-from*) hold syncing ;;
  *-newerct*-quit) hold switching ;;
  *--delete*) [ ! -e "$here/copying" ] || set -- --bwlimit=200 "$@" ;;
esac
exec "/usr/bin/$(basename "$0")" "$@"
