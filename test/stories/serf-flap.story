# A member that is gone and back within a minute flaps. Upstream counts it in serf.member.flap and tells it as a failure
# and a join. Source: serf serf.go handleNodeJoin, FlapTimeout.
serf n1 n2 n3 seed=7
show members n1
kill n3
run until="n1 sees n3 failed"
run 5s
restart n3
run 5s
look n1
----
5.000  n1  n3 failed
10.201  n1  n3 joined
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1
