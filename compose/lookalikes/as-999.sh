#!/bin/sh
# Gives the working directory to uid 999, and runs the server as that user with private files and with $MODULES.
set -eu
chown -R 999 .
for module in ${MODULES:-}; do
	set -- "$@" --loadmodule "$module"
done
umask 0077
exec setpriv --reuid 999 --regid 999 --clear-groups "$@"
