# Programs that run as agents in tests/cli.
add_executable(conclave_retry retry.cpp)
target_link_libraries(conclave_retry PRIVATE nlohmann_json::nlohmann_json)
add_executable(conclave_workloads workloads.cpp)
target_link_libraries(conclave_workloads PRIVATE nlohmann_json::nlohmann_json)
