# A member that left does not come back by itself: its snapshot ends with its leave. Source: serf snapshot.go replay.
serf n1 n2 n3 seed=7
leave n3
run 8s
restart n3
run 10s
look n1
look n3
----
0.200  n3  n3 left
0.401  n1  n3 left
0.401  n2  n3 left
1.600  n3  has left, and the word got around
8.000  n3  n3 joined
n1 sees: n1 alive @0, n2 alive @1, n3 left @2
n3 sees: n3 alive @0

# With rejoin_after_leave it does. Source: serf config.go RejoinAfterLeave.
restart n3 rejoin
run 10s
look n1
look n3
----
18.000  n3  n3 joined
18.004  n3  n2 joined
18.004  n3  n1 joined
18.201  n1  n3 joined
18.201  n2  n3 joined
n1 sees: n1 alive @0, n2 alive @1, n3 alive @4
n3 sees: n1 alive @0, n2 alive @1, n3 alive @4

# One that crashed comes back in any case.
kill n2
run 3s
restart n2
run 10s
look n1
look n2
----
31.000  n2  n2 joined
31.004  n2  n1 joined
31.004  n2  n3 joined
n1 sees: n1 alive @0, n2 alive @1, n3 alive @4
n2 sees: n1 alive @0, n2 alive @1, n3 alive @4
