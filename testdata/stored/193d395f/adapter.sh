#!/usr/bin/env bash
# An adapter (docs/adapters.md) that operates redis-server with redis-cli. Put your server's commands in their place.
#
#   clusterspec run --suite compat --target redis-server --adapter ./adapter.sh
set -euo pipefail

at() { redis-cli -e -h "${1%:*}" -p "${1##*:}" "${@:2}"; }
id() { at "$1" cluster myid; }
knows() { [[ $(at "$1" cluster nodes) == *"$(id "$2")"* ]]; }
is_primary() { [[ $(at "$1" role) == master* ]]; }
await() { until "$@"; do sleep 0.05; done; }

# introduce NEW OLD
introduce() { at "$1" cluster meet "${2%:*}" "${2##*:}"; }

form() {
	local name address slots primary first epoch=0
	declare -A addresses
	while read -r name address slots primary; do
		addresses[$name]=$address
		at "$address" cluster set-config-epoch $((++epoch))
		[[ $slots == - ]] || at "$address" cluster addslotsrange "${slots%-*}" "${slots#*-}"
		introduce "$address" "${first:=$address}"
		if [[ $primary ]]; then
			await knows "$address" "${addresses[$primary]}"
			at "$address" cluster replicate "$(id "${addresses[$primary]}")"
		fi
	done
}

# move FIRST LAST SOURCE TARGET
move() {
	local slot keys source target
	source=$(id "$3") target=$(id "$4")
	for ((slot = $1; slot <= $2; slot++)); do
		at "$4" cluster setslot $slot importing "$source"
		at "$3" cluster setslot $slot migrating "$target"
		while mapfile -t keys < <(at "$3" cluster getkeysinslot $slot 100) && [[ ${keys[0]} ]]; do
			at "$3" migrate "${4%:*}" "${4##*:}" "" 0 5000 keys "${keys[@]}"
		done
		at "$4" cluster setslot $slot node "$target"
		at "$3" cluster setslot $slot node "$target"
	done
}

case $1 in
can) echo form move promote add ;;
form) form ;;
move) move "${@:2}" ;;
promote) at "$3" cluster failover && await is_primary "$3" ;;
add) introduce "$2" "${CLUSTERSPEC_NODES%%,*}" ;;
esac
