# An agent's clock shows a quarter of the elapsed time, while its timers are right. So a lease outlasts the next election.
set(source src/core/host/clock_layer.cpp)
replace([[local.now = clock_.monotonic(view.now);]] [[local.now = kStartOfRun + (clock_.monotonic(view.now) - kStartOfRun) / 4;]])
set(scenario tests/mutants/host/leaseholder_with_clock.yaml)
set(checker belief)
