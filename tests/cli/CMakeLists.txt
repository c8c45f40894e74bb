# Each file AREA/NAME_test.py is a test; it finds the program by the environment.
file(GLOB CLI_TESTS CONFIGURE_DEPENDS */*_test.py)
foreach(file ${CLI_TESTS})
  get_filename_component(name ${file} NAME_WE)
  string(REGEX REPLACE "_test$" "" name ${name})
  set(environment CONCLAVE=$<TARGET_FILE:conclave> CONCLAVE_BASELINE=${CMAKE_CURRENT_BINARY_DIR}/baseline)
  if(CONCLAVE_SANITIZE)
    list(APPEND environment CONCLAVE_SANITIZED=1)
  endif()
  conclave_python_test("cli: ${name}" ${file} ${environment})
endforeach()
conclave_test_without_ns3()

# The first runs every shipped scenario, and the others read its results (shipped.py).
set_tests_properties("cli: shipped_scenarios" PROPERTIES FIXTURES_SETUP baseline)
set_tests_properties("cli: resolved_scenarios" "cli: late_crash" "cli: shipped_kinds" "cli: shipped_summaries" "cli: editions"
                     "cli: measurement_period" "cli: measurement_period, in full"
                     "cli: expectations" "cli: catalogue" "cli: resolved_scenarios, in full" "cli: late_crash, in full"
                     "cli: editions, in full" "cli: copy_law" "cli: copy_law, in full"
                     "cli: shipped_kinds, in full" "cli: catalogue, in full"
                     PROPERTIES FIXTURES_REQUIRED baseline)
