# Random scenarios with default timers, run through the engine. `make envelope` runs many more of them.
set(environment CONCLAVE=$<TARGET_FILE:conclave> PYTHONDONTWRITEBYTECODE=1)
add_test(NAME "envelope: generator" COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/generator_test.py)
set(seeds 7)
if(CONCLAVE_SANITIZE)
  set(seeds 2)
endif()
add_test(NAME "envelope: scenarios"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/envelope.py $<TARGET_FILE:conclave> --count 60 --jobs 1)
add_test(NAME "envelope: defaults of edition 3"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/defaults.py $<TARGET_FILE:conclave> --count 20 --jobs 1)
add_test(NAME "envelope: defaults with failed tasks, slow links and many retries"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/defaults.py $<TARGET_FILE:conclave> --jobs 1
                 --only teams:7 pipeline:8 models:19)
add_test(NAME "envelope: laws" COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/laws_test.py)
add_test(NAME "envelope: sustained load"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/sustained.py $<TARGET_FILE:conclave> --count ${seeds} --jobs 1)
add_test(NAME "envelope: lasting faults"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/degraded.py $<TARGET_FILE:conclave> --count 6 --jobs 1)
add_test(NAME "envelope: outages"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/outages.py $<TARGET_FILE:conclave> --count 6 --jobs 1)
add_test(NAME "envelope: replacement"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/replacement.py $<TARGET_FILE:conclave> --count 6 --jobs 1)
# Seed 65 cuts off the last PBFT replicas, which then change views alone.
add_test(NAME "envelope: zones"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/zones.py $<TARGET_FILE:conclave> --size 10 --first 65 --count 13 --jobs 1)
add_test(NAME "envelope: recovery"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/recovery.py $<TARGET_FILE:conclave> --largest 10 --count 20 --jobs 1)
add_test(NAME "envelope: collapses" COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/recovery_test.py)
add_test(NAME "envelope: offered load"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/offered.py $<TARGET_FILE:conclave> --count 6 --jobs 1)
add_test(NAME "envelope: capacity"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/capacity.py $<TARGET_FILE:conclave> --first 81 --count 16 --jobs 1)
add_test(NAME "envelope: beyond the fault model"
         COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/beyond.py $<TARGET_FILE:conclave> --count 18 --jobs 1)
add_test(NAME "envelope: late protocols"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/late_protocols.py $<TARGET_FILE:conclave> --count 6)
add_test(NAME "envelope: stops"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/stops.py $<TARGET_FILE:conclave> --count 18)
add_test(NAME "envelope: idle workers"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/idle_workers.py $<TARGET_FILE:conclave> --count 12 --members 30)
add_test(NAME "envelope: a task is recalled at the instant of its end"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/idle_workers.py $<TARGET_FILE:conclave> --first 5143 --count 1)
add_test(NAME "envelope: idle workers after reorganisations, loans and copies"
         COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/idle_workers.py $<TARGET_FILE:conclave>
                 --seeds 5019 5058 5101 5147 5149 6113 6239)
set_tests_properties("envelope: generator" "envelope: scenarios" "envelope: laws" "envelope: sustained load"
                     "envelope: lasting faults" "envelope: outages" "envelope: replacement" "envelope: zones" "envelope: collapses"
                     PROPERTIES ENVIRONMENT "${environment}")

if(NOT CONCLAVE_SANITIZE)
  add_test(NAME "envelope: scenarios, in full"
           COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/envelope.py $<TARGET_FILE:conclave> --count 1158
                   --totals ${CMAKE_CURRENT_SOURCE_DIR}/totals.json --jobs 1)
  add_test(NAME "envelope: late protocols, in full"
           COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/late_protocols.py $<TARGET_FILE:conclave> --count 30)
  add_test(NAME "envelope: idle workers, in full"
           COMMAND ${CONCLAVE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/idle_workers.py $<TARGET_FILE:conclave> --first 13 --count 50)
  conclave_label_slow("envelope: idle workers, in full" "envelope: scenarios, in full" "envelope: late protocols, in full")
endif()
