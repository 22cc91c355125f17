# Stands in for a server that protects its cluster bus as Redis 8.12 does: sh guarded.sh [FILE] [OPTION...].
# It runs redis-server with $WAIVER in place of the option, and adds a line to the file $REFUSALS for each refusal.
option=cluster-bus-port-protected-mode
protected=yes
previous=
if [ -f "$1" ]; then
	while read -r name value; do
		if [ "$name" = $option ]; then protected=$value; else printf '%s %s\n' "$name" "$value"; fi
	done <"$1" >"$1.plain"
	file=$1.plain
	shift
	set -- "$file" "$@"
fi
for word; do
	shift
	case --$option in
	"$word") ;;
	"$previous") protected=$word ;;
	*) set -- "$@" "$word" ;;
	esac
	previous=$word
done
if [ "$protected" = yes ]; then
	echo >>"${REFUSALS:-/dev/null}"
	printf '*** FATAL CONFIG FILE ERROR ***\n%s needs tls-cluster\n' $option >&2
	exit 1
fi
exec redis-server "$@" $WAIVER
