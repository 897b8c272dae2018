# Who was not there when a member left hears it by push/pull: the names of those who left come along, with the times of
# their last intents. Each push/pull makes up a leave intent one newer than the other side's, so that these times climb.
# Source: serf delegate.go LocalState, MergeRemoteState.
serf n1 n2 n3 seed=7 swim.pushPullIntervalMs=10000
show members n1
cut n1 n2 n3
leave n3
run 12s
look n1
look n2
heal
run 60s
look n1
look n2
----
5.000  n1  n3 failed
7.000  n1  n2 failed
n1 sees: n1 alive @0, n2 failed @1, n3 failed @1
n2 sees: n1 failed @0, n2 alive @1, n3 left @3
18.003  n1  n3 left, says an intent; it had failed
18.201  n1  n2 joined
n1 sees: n1 alive @0, n2 alive @1, n3 left @17
n2 sees: n1 alive @0, n2 alive @1, n3 left @17
