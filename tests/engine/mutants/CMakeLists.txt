# Mutants of the engine. Each must make a named case of tests/engine fail. NAME.cmake says
#
#   set(source FILE)          a header or source file below src/engine/
#   replace([[A]] [[B]])      A, which must occur exactly once, becomes B
#   set(case NAME)            the test case that must fail
#
# Much of the engine is in headers, so each mutant compiles the whole engine again, without optimisation.

macro(replace)  # matters when the file is applied, see src/cmake/apply_mutation.cmake
endmacro()

set(OTHER_PARTS ${CONCLAVE_PARTS})
list(REMOVE_ITEM OTHER_PARTS conclave_engine)
get_target_property(ENGINE_SOURCES conclave_engine SOURCES)

file(GLOB MUTATIONS CONFIGURE_DEPENDS *.cmake)
foreach(mutation ${MUTATIONS})
  get_filename_component(name ${mutation} NAME_WE)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${mutation})
  include(${mutation})
  set(root ${CMAKE_CURRENT_BINARY_DIR}/${name})
  add_custom_command(
    OUTPUT ${root}/${source}
    COMMAND ${CMAKE_COMMAND} -DCARD=${mutation} -DROOT=${PROJECT_SOURCE_DIR} -DOUTPUT=${root}/${source} -P
            ${PROJECT_SOURCE_DIR}/src/cmake/apply_mutation.cmake
    DEPENDS ${mutation} ${PROJECT_SOURCE_DIR}/${source} ${PROJECT_SOURCE_DIR}/src/cmake/apply_mutation.cmake
    VERBATIM)
  set(sources ${ENGINE_SOURCES})
  list(REMOVE_ITEM sources ${PROJECT_SOURCE_DIR}/${source})
  set(target conclave_engine_mutant_${name})
  add_executable(${target} ${root}/${source} ${sources})
  target_include_directories(${target} BEFORE PRIVATE ${root}/src)
  # The test cases are linked after the engine, so that the linker keeps the mutated copy of an inline function.
  target_link_libraries(${target} PRIVATE $<TARGET_OBJECTS:conclave_engine_test_cases> ${OTHER_PARTS} conclave_test_main
                                          PkgConfig::SIMGRID)
  target_compile_options(${target} PRIVATE -O0 -w)
  add_dependencies(${target} conclave_engine_test_cases)
  conclave_unity_build(${target})
  add_test(NAME "engine mutant: ${name}" COMMAND ${target} "--test-case=${case}")
  set_tests_properties("engine mutant: ${name}" PROPERTIES PASS_REGULAR_EXPRESSION "test cases: +1 \\| +0 passed \\| +1 failed")
endforeach()
