# Published protocols that are known to be wrong, each with its repair: what a search for violations is tried on. They
# are in a program of their own, so that nobody takes them for protocols to use.

file(GLOB BUGS CONFIGURE_DEPENDS *.cpp)
set(BUG_TESTS ${BUGS})
list(FILTER BUGS EXCLUDE REGEX "_test\\.cpp$")
list(FILTER BUG_TESTS INCLUDE REGEX "_test\\.cpp$")

add_library(conclave_bug_protocols OBJECT ${BUGS})
target_include_directories(conclave_bug_protocols PRIVATE ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(conclave_bug_protocols PUBLIC conclave_options)
target_compile_options(conclave_bug_protocols PRIVATE $<$<CONFIG:Release>:-O1>)

# Ordinary protocols with planted bugs. The Python ones beside them need no build.
file(GLOB PLANTED CONFIGURE_DEPENDS planted/*.cpp)
add_library(conclave_planted_protocols OBJECT ${PLANTED})
target_link_libraries(conclave_planted_protocols PUBLIC conclave_options)
target_compile_options(conclave_planted_protocols PRIVATE $<$<CONFIG:Release>:-O1>)
conclave_unity_build(conclave_planted_protocols)

add_executable(conclave_bugs $<TARGET_OBJECTS:conclave>)
target_link_libraries(conclave_bugs PRIVATE conclave_bug_protocols conclave_planted_protocols ${CONCLAVE_PARTS})
conclave_finds_files(conclave_bugs ${PROJECT_SOURCE_DIR})

# The published runs, played by hand: they break the original, and not what is repaired.
add_executable(conclave_bugs_test ${BUG_TESTS})
target_link_libraries(conclave_bugs_test PRIVATE conclave_bug_protocols ${CONCLAVE_PARTS} conclave_lab conclave_test_main)
target_precompile_headers(conclave_bugs_test REUSE_FROM conclave_lab)
add_test(NAME "bugs: published runs" COMMAND conclave_bugs_test)

# Without a fault, every rule passes.
function(bug_scenario name)
  foreach(rule ${ARGN})
    add_test(NAME "bugs: ${name} ${rule}"
             COMMAND conclave_bugs run ${CMAKE_CURRENT_SOURCE_DIR}/${name}.yaml --set agents.replica.${name}.rule=${rule}
                     --no-trace --out ${CMAKE_CURRENT_BINARY_DIR}/runs/${name}_${rule})
  endforeach()
endfunction()
bug_scenario(zyzzyva original newest longest repaired)
bug_scenario(fab original repaired)
bug_scenario(hbft original repaired)
bug_scenario(dbft original repaired)
bug_scenario(fast_hotstuff original repaired)
bug_scenario(chained_hotstuff original repaired)

if(CONCLAVE_PYTHON)
  add_test(NAME "bugs: explore" COMMAND ${CONCLAVE_PYTHON} ${CMAKE_CURRENT_SOURCE_DIR}/explore_test.py)
  set_tests_properties("bugs: explore" PROPERTIES
    ENVIRONMENT "CONCLAVE=$<TARGET_FILE:conclave_bugs>;PYTHONPATH=${PROJECT_SOURCE_DIR}/tests/cli")
endif()

conclave_label_all(slow)
conclave_test_without_ns3()
