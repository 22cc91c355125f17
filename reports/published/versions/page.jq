# The page of the runs on several versions, from their merged report.json: jq -rf page.jq report.json
. as $r
| def count($target; $verdict): [$r.results[] | select(.target == $target and .verdict == $verdict)] | length;
  def named: ({redis: "Redis", valkey: "Valkey", clusterspec: "the reference"}[.server // ""] // .name)
    + if .version == "255.255.255" then ", on its way to \(.name | sub("^[a-z]+-"; ""))" else " \(.version // "")" end;
  def reason: .declared.reason // "" | sub(" \\(profile [^)]*\\)$"; "");
  def wanting($kind): [$r.results[] | select(.verdict == "unsupported" and .lacking.name == $kind).case] | unique | length;
  def retried($target): [$r.results[] | select(.target == $target and .stalled)] | length;
  def others($target):
    count($target; "fail") + count($target; "harness-error") + count($target; "inconclusive") + count($target; "flaky");
  [$r.results[] | select(.verdict | IN("pass", "unsupported", "not-run") | not)]
  | group_by([.case, reason]) as $red
| "# The suite on several versions",
  "",
  "\($r.cases | length) scenarios in random order, \($r.started[:10]).",
  "",
  "| server | profile | pass | unsupported | known deviation | other red | needed a retry |",
  "| :-- | :-- | --: | --: | --: | --: | --: |",
  ($r.targets[] | "| \(named) | \(if .profile then "`\(.profile)`" else "" end) "
    + "| \(count(.name; "pass")) | \(count(.name; "unsupported")) | \(count(.name; "deviation")) | \(others(.name)) "
    + "| \(retried(.name)) |"),
  "",
  "Unsupported is what a release does not have or has decided otherwise ([versions.md](../../../docs/generated/versions.md))"
    + (if wanting("tls") > 0 then ", and \(wanting("tls")) scenarios with TLS, which these servers were built without" else "" end)
    + ".",
  (if any($r.targets[]; .version == "255.255.255") then
    "A development build tells no version, and gets the latest profile unless `--profile` names another." else empty end),
  "",
  "## What is red, and why",
  "",
  (if $red == [] then "Nothing." else
    ($red[] | "- `\(.[0].case)` on \([.[].target] | unique | join(", ")): "
      + (if .[0].declared then (.[0] | reason)
          + (if .[0].declared.link then " ([source](\(.[0].declared.link)))" else "" end)
        else "\(.[0].verdict): \(.[0].reason // "" | split("\n")[0])" end))
  end),
  "",
  "[versions.md](../../../docs/generated/versions.md) explains what is known of each release.",
  "",
  "## To repeat it",
  "",
  "`make publish-versions` runs the suite on images of the released versions. With servers of your own:",
  "",
  "```sh",
  "make publish-versions ARGS='valkey-9.1=exec:/opt/valkey-9.1/valkey-server redis-8.4=docker:redis:8.4'",
  "```"
