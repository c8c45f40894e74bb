# Random scenarios with default timers, run through the engine. `make envelope` runs many more of them.
set(environment CONCLAVE=$<TARGET_FILE:conclave> PYTHONDONTWRITEBYTECODE=1)

# Runs a generator on COUNT seeds from FIRST on, and on the next FURTHER seeds in a slow test. It gets the other arguments.
function(conclave_generator_test name script)
  cmake_parse_arguments(PARSE_ARGV 2 SEEDS "" "FIRST;COUNT;FURTHER" "")
  set(command ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} $<TARGET_FILE:conclave> ${SEEDS_UNPARSED_ARGUMENTS})
  math(EXPR next "${SEEDS_FIRST} + ${SEEDS_COUNT}")
  add_test(NAME "envelope: ${name}" COMMAND ${command} --first ${SEEDS_FIRST} --count ${SEEDS_COUNT})
  add_test(NAME "envelope: ${name}, further seeds" COMMAND ${command} --first ${next} --count ${SEEDS_FURTHER})
  conclave_label_slow("envelope: ${name}, further seeds")
endfunction()

add_test(NAME "envelope: generator" COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/generator_test.py)
set(seeds 7)
if(CONCLAVE_SANITIZE)
  set(seeds 2)
endif()
add_test(NAME "envelope: scenarios"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/envelope.py $<TARGET_FILE:conclave> --count 20 --jobs 1)
add_test(NAME "envelope: scenarios, further seeds"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/envelope.py $<TARGET_FILE:conclave> --first 2 --count 40 --jobs 1)
add_test(NAME "envelope: defaults"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/defaults.py $<TARGET_FILE:conclave> --count 20 --jobs 1)
add_test(NAME "envelope: defaults with failed tasks, slow links and many retries"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/defaults.py $<TARGET_FILE:conclave> --jobs 1
                 --only teams:7 pipeline:8 models:19)
add_test(NAME "envelope: laws" COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/laws_test.py)
add_test(NAME "envelope: sustained load"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/sustained.py $<TARGET_FILE:conclave> --count ${seeds} --jobs 1)
conclave_generator_test("lasting faults" degraded.py FIRST 1 COUNT 2 FURTHER 4 --jobs 1)
conclave_generator_test("outages" outages.py FIRST 1 COUNT 2 FURTHER 4 --jobs 1)
add_test(NAME "envelope: replacement"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/replacement.py $<TARGET_FILE:conclave> --count 6 --jobs 1)
# Seed 65 cuts off the last PBFT replicas, which then change views alone.
conclave_generator_test("zones" zones.py FIRST 65 COUNT 3 FURTHER 10 --size 10 --jobs 1)
conclave_generator_test("recovery" recovery.py FIRST 1 COUNT 5 FURTHER 15 --largest 10 --jobs 1)
add_test(NAME "envelope: collapses" COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/recovery_test.py)
conclave_generator_test("offered load" offered.py FIRST 1 COUNT 2 FURTHER 4 --jobs 1)
conclave_generator_test("capacity" capacity.py FIRST 81 COUNT 4 FURTHER 12 --jobs 1)
# In seed 6, Raft elects its first leader on a LAN while 30 clients retry.
add_test(NAME "envelope: capacity during an election"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/capacity.py $<TARGET_FILE:conclave> --first 6 --count 1 --jobs 1)
conclave_label_slow("envelope: capacity during an election")
conclave_generator_test("beyond the fault model" beyond.py FIRST 1 COUNT 6 FURTHER 12 --jobs 1)
add_test(NAME "envelope: late protocols"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/late_protocols.py $<TARGET_FILE:conclave> --count 6)
conclave_generator_test("derived ends" ends.py FIRST 1 COUNT 15 FURTHER 45)
conclave_generator_test("later faults" past.py FIRST 1 COUNT 15 FURTHER 75)
conclave_generator_test("verdicts" verdicts.py FIRST 1 COUNT 11 FURTHER 44)
conclave_generator_test("estimates" estimates.py FIRST 6 COUNT 7 FURTHER 39)
conclave_generator_test("links" links.py FIRST 1 COUNT 44 FURTHER 118)
conclave_generator_test("stops" stops.py FIRST 1 COUNT 6 FURTHER 12)
conclave_generator_test("predictions" predictions.py FIRST 1 COUNT 12 FURTHER 288)
conclave_generator_test("uneven contractors and late workers" uneven.py FIRST 1 COUNT 6 FURTHER 34)
conclave_generator_test("idle workers" idle_workers.py FIRST 1 COUNT 4 FURTHER 8 --members 30)
add_test(NAME "envelope: a task is recalled at the instant of its end"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/idle_workers.py $<TARGET_FILE:conclave> --first 5143 --count 1)
add_test(NAME "envelope: idle workers after reorganisations, loans and copies"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/idle_workers.py $<TARGET_FILE:conclave>
                 --seeds 5019 5058 5101 5147 5149 6113 6239)
set_tests_properties("envelope: generator" "envelope: scenarios" "envelope: laws" "envelope: sustained load"
                     "envelope: replacement" "envelope: collapses" PROPERTIES ENVIRONMENT "${environment}")
conclave_label_slow("envelope: scenarios, further seeds" "envelope: defaults")

if(NOT CONCLAVE_SANITIZE)
  # These seeds have the bounds of PBFT and Raft, a PBFT group without a quorum, and idle peers and bidders.
  add_test(NAME "envelope: growth"
           COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/growth.py $<TARGET_FILE:conclave> --seeds 2 4 22 25 41)
  add_test(NAME "envelope: growth, in full" COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/growth.py $<TARGET_FILE:conclave>)
  conclave_label_slow("envelope: growth, in full")
  add_test(NAME "envelope: scenarios, in full"
           COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/envelope.py $<TARGET_FILE:conclave> --count 1158
                   --totals ${CMAKE_CURRENT_SOURCE_DIR}/totals.json --jobs 1)
  add_test(NAME "envelope: late protocols, in full"
           COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/late_protocols.py $<TARGET_FILE:conclave> --count 30)
  add_test(NAME "envelope: idle workers, in full"
           COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/idle_workers.py $<TARGET_FILE:conclave> --first 13 --count 50)
  conclave_label_slow("envelope: idle workers, in full" "envelope: scenarios, in full" "envelope: late protocols, in full")
endif()
conclave_test_without_ns3()
