package syserr

import "golang.org/x/sys/windows"

var (
	refused   = []error{windows.WSAECONNREFUSED, windows.ERROR_CONNECTION_REFUSED}
	reset     = []error{windows.WSAECONNRESET, windows.WSAECONNABORTED, windows.ERROR_NETNAME_DELETED}
	fileInUse = []error{windows.ERROR_SHARING_VIOLATION}
)
