# The timers of an event loop never fire, so an application that sleeps does not exit.
set(source src/python/hosting/hosted_protocol.cpp)
replace([[return loop_->fire_timer(timer.key.id);]] [[return;]])
set(scenario tests/mutants/python/sleeper.yaml)
set(checker application_states)
