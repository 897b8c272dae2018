# A member that is killed is suspected, its suspicion confirmed by others, and then declared dead.
# Source: SWIM §4.2; Lifeguard, LHA-Suspicion; memberlist state.go suspectNode.
nodes n1 n2 n3 n4 n5 seed=3
kill n5
show events n1
run until="n1 sees n5 dead"
look n1
----
1.001  n1  n5 is suspect, says n3; dead at 25.001, waits for 2 more
1.001  n1  n4 confirms that n5 is suspect; dead at 12.382
3.001  n1  n2 confirms that n5 is suspect; dead at 5.001
4.000  n1  probe of n5: failed
4.000  n1  health score 3
4.002  n1  health score 2
5.001  n1  n5 is dead, says n3
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 alive 1, n5 dead 1

# Thirty seconds later, when its round of probes begins anew, it is forgotten.
# Source: memberlist state.go resetNodes.
run 40s
look n1
----
5.002  n1  health score 1
6.002  n1  health score 0
38.000  n1  n5 is forgotten
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 alive 1
