# An intent can overtake the word that its member is there: it is kept, and the newest counts.
# Source: serf serf.go upsertIntent, recentIntent.
serf n1 n2 n3 seed=7 recentIntentTimeoutMs=60000
show members n1
hear n1 join n4 time=30
look n1 n4
hear n1 leave n4 time=31
look n1 n4
hear n1 join n4 time=29
look n1 n4
----
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1
n1 has heard of n4: join @30
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1
n1 has heard of n4: leave @31
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1
n1 has heard of n4: leave @31

# Once memberlist sees the member, the intent that was kept says how: here, that it leaves. It denies that at once.
join n4
run 50ms
look n1
run 3s
look n1
----
0.003  n1  n4 joined
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 leaving @31
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 alive @32

# Intents about those who never come are forgotten with the next reaping.
hear n1 leave n9 time=40
look n1 n9
run 80s
look n1 n9
----
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 alive @32
n1 has heard of n9: leave @40
n1 sees: n1 alive @0, n2 alive @1, n3 alive @1, n4 alive @32
n1 has heard of n9: nothing
