# The program with a switch that turns the routing of events off. The mutants' program has that switch too.
add_library(conclave_routing_switch OBJECT switch.cpp)
target_link_libraries(conclave_routing_switch PRIVATE conclave_options)

add_executable(conclave_unrouted $<TARGET_OBJECTS:conclave>)
target_link_libraries(conclave_unrouted PRIVATE ${CONCLAVE_PARTS} conclave_routing_switch)
conclave_finds_files(conclave_unrouted ${PROJECT_SOURCE_DIR})

conclave_python_test("routing: shipped scenarios" ${CMAKE_CURRENT_SOURCE_DIR}/scenarios_test.py CONCLAVE=$<TARGET_FILE:conclave>
                     UNROUTED=$<TARGET_FILE:conclave_unrouted> CONCLAVE_BASELINE=${PROJECT_BINARY_DIR}/tests/cli/baseline)
set_tests_properties("routing: shipped scenarios" PROPERTIES FIXTURES_REQUIRED baseline)
conclave_test_without_ns3()
