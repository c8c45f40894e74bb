# Each file AREA/NAME_test.py is a test; it finds the program by the environment.
#
# The suites hold the tests that need further packages, and most tests of Python agents and external programs. The first entry
# SUITE:REGEX that matches AREA/NAME counts. `make test` runs the tests of `base`, which has a short one of each feature.
set(SUITE_RULES
    "base:python/python_(agent_api|application_syncs|applications|checking|models|streams|structure)$"
    "base:reports/folder_code$"
    "base:programs/maelstrom_services$"
    "python:python/|sweeps/analysis$"
    "browser:reports/"
    "external:programs/|sweeps/slurm$|project/(site|valgrind)$"
    "base:.")

file(GLOB CLI_TESTS CONFIGURE_DEPENDS */*_test.py ${PROJECT_SOURCE_DIR}/tests/project/*_test.py)
list(FILTER CLI_TESTS EXCLUDE REGEX "/cli/frameworks/")  # `make frameworks` runs these in an environment of their own
foreach(file ${CLI_TESTS})
  get_filename_component(name ${file} NAME_WE)
  string(REGEX REPLACE "_test$" "" name ${name})
  string(REGEX MATCH "([^/]+)/[^/]+$" area ${file})
  set(area ${CMAKE_MATCH_1})
  if(CONCLAVE_SANITIZE AND name STREQUAL valgrind)
    continue()  # Valgrind cannot run a program with ASan
  endif()
  set(environment CONCLAVE=$<TARGET_FILE:conclave> CONCLAVE_BASELINE=${CMAKE_CURRENT_BINARY_DIR}/baseline)
  if(CONCLAVE_SANITIZE)
    list(APPEND environment CONCLAVE_SANITIZED=1)
  endif()
  conclave_python_test("cli: ${name}" ${file} ${environment})
  foreach(rule IN LISTS SUITE_RULES)
    string(REGEX MATCH "^([a-z]+):(.*)" rule "${rule}")
    set(suite ${CMAKE_MATCH_1})
    if("${area}/${name}" MATCHES "^(${CMAKE_MATCH_2})")
      break()
    endif()
  endforeach()
  if(NOT suite STREQUAL base)
    set_tests_properties("cli: ${name}" PROPERTIES LABELS ${suite})
  endif()
endforeach()
conclave_test_without_ns3()

# The first runs every shipped scenario, and the others read its results (shipped.py).
set_tests_properties("cli: shipped_scenarios" PROPERTIES FIXTURES_SETUP baseline)
set_tests_properties("cli: resolved_scenarios" "cli: late_crash" "cli: shipped_kinds" "cli: shipped_summaries" "cli: shortcuts"
                     "cli: measurement_period" "cli: measurement_period, in full"
                     "cli: expectations" "cli: catalogue" "cli: resolved_scenarios, in full" "cli: late_crash, in full"
                     "cli: shortcuts, in full" "cli: copy_law" "cli: copy_law, in full"
                     "cli: shipped_kinds, in full" "cli: catalogue, in full"
                     "cli: hidden_violations" "cli: hidden_violations, in full"
                     PROPERTIES FIXTURES_REQUIRED baseline)
