# The program with the folders that manage memory themselves under ASan and UBSan. The other objects are linked as they were built,
# which saves most of a second build. `make sanitize-engine` builds and runs it.
set(INSTRUMENTED conclave_core conclave_engine conclave_trace conclave_process conclave_python)

# Under ASan, the allocator leaves operator new alone, and `main` exits in a way that lets it look for leaks.
set(SOURCES planted_faults.cpp ${ALLOCATOR} ${PROJECT_SOURCE_DIR}/src/tools/cli/main.cpp)
set_source_files_properties(${SOURCES} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
set(KEPT "$<FILTER:$<TARGET_OBJECTS:conclave>,EXCLUDE,/(allocator|main)[.]cpp>")
add_library(conclave_sanitized_units OBJECT EXCLUDE_FROM_ALL ${SOURCES})
foreach(part ${CONCLAVE_PARTS})
  target_link_libraries(conclave_sanitized_units PUBLIC ${part})  # this passes on its flags and libraries, but not its objects
  if(part IN_LIST INSTRUMENTED)
    get_target_property(sources ${part} SOURCES)
    target_sources(conclave_sanitized_units PRIVATE ${sources})
  else()
    list(APPEND KEPT $<TARGET_OBJECTS:${part}>)
  endif()
endforeach()
target_link_libraries(conclave_sanitized_units PUBLIC CLI11::CLI11)
target_compile_definitions(conclave_sanitized_units PRIVATE CONCLAVE_VERSION="${PROJECT_VERSION}"
                                                            $<$<CXX_COMPILER_ID:Clang>:__SANITIZE_ADDRESS__>)
# Undefined behaviour traps, which compiles faster than a message does.
target_compile_options(conclave_sanitized_units PRIVATE -Og -w -fsanitize=address,undefined -fsanitize-undefined-trap-on-error
                                                        -fno-omit-frame-pointer)
set_target_properties(conclave_sanitized_units PROPERTIES EXPORT_COMPILE_COMMANDS OFF)  # tools want the ordinary flags
conclave_unity_build(conclave_sanitized_units)

# The instrumented objects come first, so that the linker keeps their copy of each inline function.
add_executable(conclave_sanitized EXCLUDE_FROM_ALL $<TARGET_OBJECTS:conclave_sanitized_units> ${KEPT})
target_link_libraries(conclave_sanitized PRIVATE conclave_sanitized_units)
target_link_options(conclave_sanitized PRIVATE -fsanitize=address)
conclave_finds_files(conclave_sanitized ${PROJECT_SOURCE_DIR})
