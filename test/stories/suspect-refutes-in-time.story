# n2 is suspected by mistake; the ping that carries the accusation to it lets it deny at once (the buddy system).
# Source: SWIM §4.2; Lifeguard, Buddy System; memberlist state.go probeNode.
nodes n1 n2 n3 n4 seed=6
hear n1 suspect n2 incarnation=1 from=n3
show events n1 n2
run 2s
look n1
----
0.000  n1  n2 is suspect, says n3; dead at 24.000, waits for 2 more
0.201  n2  denies suspect of n3 with incarnation 2
0.201  n2  health score 1
0.401  n1  n2 is alive after all, incarnation 2
1.002  n2  health score 0
n1 sees: n1 alive 1, n2 alive 2, n3 alive 1, n4 alive 1
