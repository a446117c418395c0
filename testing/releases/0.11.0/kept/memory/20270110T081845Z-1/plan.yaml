# The faults of one run. Times count from the start of the safety phase.
# Run it again, changed or not: wavetank run <case> --plan <this file>
# target: one node, several (tikv-0,tikv-1), pd-leader or pd-follower.
# every: 10m repeats a fault until the run time is over.
# after: { event: split, nth: 2 } begins to count at the second split of a region.
# during: commit (or spill) delays a fault until one is in flight.
faults: []
