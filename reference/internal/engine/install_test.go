package engine_test

import _ "github.com/clusterspec/clusterspec/reference/command"
