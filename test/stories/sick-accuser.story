# n1 hears nobody. It accuses, but doubts itself more with every probe that fails, and nobody dies of its word.
# Source: Lifeguard, LHA-Probe; memberlist awareness.go.
nodes n1 n2 n3 n4 n5 n6 seed=11
cut n2 > n1
cut n3 > n1
cut n4 > n1
cut n5 > n1
cut n6 > n1
show events n1 n2
run 8s
look n2
----
1.000  n1  n2 is suspect, says n1; dead at 25.000, waits for 2 more
1.000  n1  probe of n2: failed
1.000  n1  health score 3
1.201  n2  denies suspect of n1 with incarnation 2
1.201  n2  health score 1
3.002  n2  n1 is suspect, says n5; dead at 27.002, waits for 2 more
4.000  n2  n2 confirms that n1 is suspect; dead at 14.383
4.000  n2  probe of n1: failed
4.002  n2  health score 0
4.201  n2  n4 confirms that n1 is suspect; dead at 7.002
5.000  n1  n4 is suspect, says n1; dead at 29.000, waits for 2 more
5.000  n1  probe of n4: failed
5.000  n1  health score 6
5.201  n2  n4 is suspect, says n1; dead at 29.201, waits for 2 more
5.601  n2  n4 is alive after all, incarnation 2
7.002  n2  n1 is dead, says n2
8.000  n2  probe of n1: failed
8.000  n2  health score 3
n2 sees: n1 dead 1, n2 alive 2, n3 alive 1, n4 alive 2, n5 alive 1, n6 alive 1
