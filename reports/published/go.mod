// This file keeps the published results out of the module that `go install` downloads.
module github.com/clusterspec/clusterspec/reports/published

go 1.26.0
