# One test for each scenario in subjects/: see recovery.cpp.
add_executable(conclave_recovery recovery.cpp)
target_link_libraries(conclave_recovery PRIVATE ${CONCLAVE_PARTS} conclave_test_options)
file(GLOB SUBJECTS CONFIGURE_DEPENDS subjects/*.yaml)
foreach(file ${SUBJECTS})
  get_filename_component(name ${file} NAME_WE)
  add_test(NAME "recovery: ${name}" COMMAND conclave_recovery ${file})
  # `make test` has each protocol with and without a disk. These variants repeat one of them with many more steps.
  if(name MATCHES "^disk_.*_(snapshots|byzantine|view_change)$|^hierarchy_(direct_)?teams$")
    conclave_label_slow("recovery: ${name}")
  endif()
endforeach()

# The test must notice a stall that no checker reports.
add_test(NAME "recovery: detects a stall" COMMAND conclave_recovery ${CMAKE_CURRENT_SOURCE_DIR}/unrecoverable.yaml)
set_tests_properties("recovery: detects a stall" PROPERTIES PASS_REGULAR_EXPRESSION "new `[a-z_]+` completed")

# And its power failures must expose replicas that do not sync.
add_test(NAME "recovery: detects a missing sync" COMMAND conclave_recovery ${CMAKE_CURRENT_SOURCE_DIR}/unsynced.yaml)
set_tests_properties("recovery: detects a missing sync" PROPERTIES PASS_REGULAR_EXPRESSION "durability: request")

# They must also expose the weaker options of durable delivery.
add_test(NAME "recovery: detects a lost message" COMMAND conclave_recovery ${CMAKE_CURRENT_SOURCE_DIR}/early_acknowledgements.yaml)
set_tests_properties("recovery: detects a lost message" PROPERTIES PASS_REGULAR_EXPRESSION "accepted messages were lost")
add_test(NAME "recovery: detects a duplicate" COMMAND conclave_recovery ${CMAKE_CURRENT_SOURCE_DIR}/late_records.yaml)
set_tests_properties("recovery: detects a duplicate" PROPERTIES PASS_REGULAR_EXPRESSION "no_duplication: peer")
