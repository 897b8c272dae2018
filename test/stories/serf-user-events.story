# A user event reaches every member once, in no order, with a Lamport time of its own.
# Source: serf serf.go UserEvent, handleUserEvent.
serf n1 n2 n3 seed=7
event n1 deploy v7
run 2s
event n3 deploy v8
run 2s
----
0.000  n1  event deploy "v7" @1
0.002  n3  event deploy "v7" @1
0.201  n2  event deploy "v7" @1
2.000  n3  event deploy "v8" @2
2.002  n2  event deploy "v8" @2
2.201  n1  event deploy "v8" @2

# Who joins later hears the recent ones by push/pull, and they are not spread again. Source: serf delegate.go MergeRemoteState.
join n4
run 5s
look n4
----
4.000  n4  n4 joined
4.003  n1  n4 joined
4.004  n4  n3 joined
4.004  n4  n1 joined
4.004  n4  n2 joined
4.004  n4  event deploy "v7" @1
4.004  n4  event deploy "v8" @2
4.004  n4  join reached 1
4.201  n2  n4 joined
4.201  n3  n4 joined
n4 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 alive @2
