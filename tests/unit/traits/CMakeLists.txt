# The program with a renamed copy of each consensus protocol. The copies are linked last, so that the originals are
# registered before them.
add_library(conclave_renamed_protocols OBJECT renamed_protocols.cpp)
target_link_libraries(conclave_renamed_protocols PUBLIC conclave_options)

add_executable(conclave_renamed $<TARGET_OBJECTS:conclave>)
target_link_libraries(conclave_renamed PRIVATE ${CONCLAVE_PARTS} conclave_renamed_protocols)
conclave_finds_files(conclave_renamed ${PROJECT_SOURCE_DIR})

conclave_python_test("renamed protocols" ${CMAKE_CURRENT_SOURCE_DIR}/renamed_test.py CONCLAVE=$<TARGET_FILE:conclave_renamed>)

# The program with a user's components, which are linked first, as in a user's project.
add_executable(conclave_with_user_components user_components.cpp $<TARGET_OBJECTS:conclave>)
target_link_libraries(conclave_with_user_components PRIVATE ${CONCLAVE_PARTS})
conclave_finds_files(conclave_with_user_components ${PROJECT_SOURCE_DIR})

conclave_python_test("user components" ${CMAKE_CURRENT_SOURCE_DIR}/user_components_test.py
                     CONCLAVE=$<TARGET_FILE:conclave_with_user_components>)

add_executable(conclave_misplaced_namesake misplaced_namesake.cpp)
target_link_libraries(conclave_misplaced_namesake PRIVATE ${CONCLAVE_PARTS})
add_test(NAME "a namesake in the namespace conclave is refused" COMMAND conclave_misplaced_namesake)
set_tests_properties("a namesake in the namespace conclave is refused" PROPERTIES PASS_REGULAR_EXPRESSION
                     "error: .* named `congestion_hint`: rename yours, or define it outside the namespace `conclave`")

add_executable(conclave_run_each run_each.cpp)
target_link_libraries(conclave_run_each PRIVATE ${CONCLAVE_PARTS})

conclave_python_test("every option" ${CMAKE_CURRENT_SOURCE_DIR}/every_option_test.py CONCLAVE=$<TARGET_FILE:conclave>
                     RUN_EACH=$<TARGET_FILE:conclave_run_each>)
conclave_test_without_ns3()
