# Fuzzers of what reads foreign input, with the address and undefined-behaviour sanitizers. `make fuzz` runs them.

if(NOT CMAKE_CXX_COMPILER_ID MATCHES Clang)
  message(FATAL_ERROR "CONCLAVE_FUZZ needs clang: it brings libFuzzer")
endif()

foreach(target messages scenarios)
  add_executable(conclave_fuzz_${target} ${target}.cpp properties.cpp)
  target_include_directories(conclave_fuzz_${target} PRIVATE ${PROJECT_SOURCE_DIR}/tests)
  target_link_options(conclave_fuzz_${target} PRIVATE -fsanitize=fuzzer)
  target_link_libraries(conclave_fuzz_${target} PRIVATE ${CONCLAVE_MODEL} conclave_import conclave_scenario)
endforeach()

add_executable(conclave_fuzz_imports imports.cpp import_properties.cpp)
target_include_directories(conclave_fuzz_imports PRIVATE ${PROJECT_SOURCE_DIR}/tests)
target_link_options(conclave_fuzz_imports PRIVATE -fsanitize=fuzzer)
target_link_libraries(conclave_fuzz_imports PRIVATE ${CONCLAVE_MODEL} conclave_import conclave_scenario)

add_executable(conclave_fuzz_seeds seeds.cpp)
target_link_libraries(conclave_fuzz_seeds PRIVATE ${CONCLAVE_MODEL})
