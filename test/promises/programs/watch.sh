# Reads exit codes and JSON, as a cron job or a health check does.
set -eu
fail() { echo "$*" >&2; exit 1; }

lanekeeper observe "$pool" --once --format json >seen.json || fail "observe ended with $?"
jq -e '.version == 1 and .pool.plane == "lan" and .pool.isWhole' seen.json
[ "$(jq -r '[.members[] | select(.state == "alive") | .name] | sort | join(" ")' seen.json)" = "dc1-client-1 dc1-client-2" ]
jq -e '.members[0] | .address and .port == 7946 and .datacenter == "dc1" and .tags.role and (.versions | length == 6)' seen.json
jq -e '.findings == [] and .edges == [] and .problems == []' seen.json

code=0
lanekeeper diagnose members.txt --format json >mix.json || code=$?
[ "$code" = 1 ] || fail "diagnose ended with $code"
jq -e '.findings[0] | .kind == "P" and .certainty == "likely" and (.sentence | length > 0) and (.firstStep | length > 0)' mix.json

lanekeeper explain --format json "memberlist: Suspect web-3 has failed, no acks received" >line.json
jq -e '.unknown == 0 and (.explained[0] | .known and .count == 1 and (.means | length > 0) and (.todo | length > 0))' line.json

code=0
lanekeeper rehearse lint --format json >play.json || code=$?
[ "$code" = 1 ] || fail "rehearse ended with $code"
jq -e '(.pools | length > 0) and (.crossings[0] | .place and .outcome)' play.json

lanekeeper replay pool.lkrec --speed max --format json >events.json
jq -es 'map(select(.event.kind == "memberFailed")) | length == 1' events.json
