# suspect about somebody unknown, or with an old incarnation: no notice. Source: memberlist state.go suspectNode.
nodes n1 n2 n3 n4 n5 seed=4
show packets events n1
hear n1 suspect n9 incarnation=1 from=n3
hear n1 suspect n2 incarnation=0 from=n3
look n1
----
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 alive 1, n5 alive 1

# suspect about a living member: it is suspect from now on, and the news is passed on.
cut n1 n2
hear n1 suspect n2 incarnation=1 from=n3
look n1
----
0.000  n1  n2 is suspect, says n3; dead at 24.000, waits for 2 more
n1 sees: n1 alive 1, n2 suspect 1, n3 alive 1, n4 alive 1, n5 alive 1

# The first accuser counts once; a second one shortens the wait; so does a third, and then no more are counted.
hear n1 suspect n2 incarnation=1 from=n3
hear n1 suspect n2 incarnation=1 from=n4
hear n1 suspect n2 incarnation=1 from=n5
hear n1 suspect n2 incarnation=1 from=n1
----
0.000  n1  n4 confirms that n2 is suspect; dead at 11.381
0.000  n1  n5 confirms that n2 is suspect; dead at 4.000
