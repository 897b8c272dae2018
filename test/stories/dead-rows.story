# dead about somebody unknown, or with an old incarnation: no notice. Source: memberlist state.go deadNode.
nodes n1 n2 n3 n4 seed=4
show events n1
hear n1 dead n9 incarnation=1 from=n3
hear n1 dead n2 incarnation=0 from=n3
look n1
----
n1 sees: n1 alive 1, n2 alive 1, n3 alive 1, n4 alive 1

# The same incarnation is enough to kill, though not to bring back to life.
hear n1 dead n2 incarnation=1 from=n3
hear n1 alive n2 incarnation=1
look n1
----
0.000  n1  n2 is dead, says n3
n1 sees: n1 alive 1, n2 dead 1, n3 alive 1, n4 alive 1

# A second death changes nothing.
hear n1 dead n2 incarnation=3 from=n4
look n1
----
n1 sees: n1 alive 1, n2 dead 1, n3 alive 1, n4 alive 1

# A dead message from the member itself is a goodbye.
hear n1 dead n3 incarnation=1 from=n3
look n1
----
0.000  n1  n3 left
n1 sees: n1 alive 1, n2 dead 1, n3 left 1, n4 alive 1

# A higher incarnation brings back to life.
hear n1 alive n2 incarnation=2
look n1
----
0.000  n1  n2 joined, incarnation 2
n1 sees: n1 alive 1, n2 alive 2, n3 left 1, n4 alive 1
