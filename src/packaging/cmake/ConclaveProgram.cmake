include(${CMAKE_CURRENT_LIST_DIR}/load_order.cmake)

# conclave_program(NAME SOURCE…): `conclave` with components of your own. It has every command, and everything in the
# sources that registers itself stands beside what Conclave brings, under its own name.
function(conclave_program name)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE Conclave::Conclave)
  get_target_property(share Conclave::Conclave CONCLAVE_SHARE)
  conclave_finds_files(${name} ${share})
  conclave_links_fast(${name})
  get_target_property(libraries Conclave::Conclave CONCLAVE_LOADS)
  conclave_order_libraries(${name} ${libraries})
endfunction()

# Every edit links all of Conclave, which takes the default linker two to five times as long as mold or gold. A project that has
# chosen a linker keeps it, and so does one that optimises at link time, because that needs the linker's support.
function(conclave_links_fast program)
  get_target_property(options ${program} LINK_OPTIONS)
  set(flags "${options} ${CMAKE_EXE_LINKER_FLAGS} ${CMAKE_CXX_FLAGS}")
  foreach(type IN LISTS CMAKE_BUILD_TYPE CMAKE_CONFIGURATION_TYPES)
    string(TOUPPER "${type}" type)
    if(CMAKE_INTERPROCEDURAL_OPTIMIZATION_${type})
      return()
    endif()
    string(APPEND flags " ${CMAKE_EXE_LINKER_FLAGS_${type}} ${CMAKE_CXX_FLAGS_${type}}")
  endforeach()
  if(CMAKE_LINKER_TYPE OR CMAKE_INTERPROCEDURAL_OPTIMIZATION OR flags MATCHES "-fuse-ld|--ld-path|-flto")
    return()
  endif()
  include(CheckLinkerFlag)
  set(CMAKE_REQUIRED_QUIET ON)
  foreach(linker mold gold)
    check_linker_flag(CXX -fuse-ld=${linker} CONCLAVE_LINKS_WITH_${linker})
    if(CONCLAVE_LINKS_WITH_${linker})
      target_link_options(${program} PRIVATE -fuse-ld=${linker})
      return()
    endif()
  endforeach()
endfunction()

# conclave_link_library(TARGET): gives an executable with its own `main` the API of run/experiment.hpp and the shipped files.
function(conclave_link_library target)
  target_link_libraries(${target} PRIVATE Conclave::Library)
  get_target_property(share Conclave::Library CONCLAVE_SHARE)
  conclave_finds_files(${target} ${share})
endfunction()

# A program finds scenarios and platforms in `share/conclave` beside itself: here a link to them.
function(conclave_finds_files program share)
  add_custom_command(TARGET ${program} POST_BUILD
    COMMAND ${CMAKE_COMMAND} -E make_directory $<TARGET_FILE_DIR:${program}>/share
    # Unlike CMake's command, this one succeeds if another program of the folder makes the same link at the same time.
    COMMAND ln -sfn ${share} $<TARGET_FILE_DIR:${program}>/share/conclave
    VERBATIM)
endfunction()

# conclave_mutant(PROGRAM CARD [BUILD_IN_TEST]): a test that changes one thing in the sources of a program, builds it, and wants
# a checker to find the fault. The card says
#
#   set(source FILE)          one of the program's sources
#   replace([[A]] [[B]])      A, which must be there exactly once, becomes B; any number of these
#   set(scenario FILE)        the scenario to run, which the program itself passes
#   set(checker NAME)         the check that must fail
#
# Files are named from the folder of the CMakeLists.txt that calls this. With BUILD_IN_TEST, ctest builds the mutant and the
# default target does not, so that an edit is compiled only once.
set(CONCLAVE_MUTANTS ${CMAKE_CURRENT_LIST_DIR} CACHE INTERNAL "where apply_mutation.cmake and mutant_test.py are")
function(conclave_mutant program card)
  cmake_parse_arguments(PARSE_ARGV 2 mutant BUILD_IN_TEST "" "")
  macro(replace)  # matters when the card is applied
  endmacro()
  include(${CMAKE_CURRENT_SOURCE_DIR}/${card})
  get_filename_component(name ${card} NAME_WE)
  set(mutated ${CMAKE_CURRENT_BINARY_DIR}/${program}_${name}.cpp)
  add_custom_command(
    OUTPUT ${mutated}
    COMMAND ${CMAKE_COMMAND} -DCARD=${CMAKE_CURRENT_SOURCE_DIR}/${card} -DROOT=${CMAKE_CURRENT_SOURCE_DIR}
            -DOUTPUT=${mutated} -P ${CONCLAVE_MUTANTS}/apply_mutation.cmake
    DEPENDS ${card} ${source} ${CONCLAVE_MUTANTS}/apply_mutation.cmake
    VERBATIM)
  get_target_property(sources ${program} SOURCES)
  list(REMOVE_ITEM sources ${source})
  conclave_program(${program}_${name} ${mutated} ${sources})
  target_include_directories(${program}_${name} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  find_program(CONCLAVE_PYTHON python3 HINTS /usr/bin REQUIRED)
  add_test(NAME "mutant: ${name}"
           COMMAND ${CONCLAVE_PYTHON} ${CONCLAVE_MUTANTS}/mutant_test.py $<TARGET_FILE:${program}_${name}>
                   $<TARGET_FILE:${program}> ${scenario} ${checker}
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  if(mutant_BUILD_IN_TEST)
    set_target_properties(${program}_${name} PROPERTIES EXCLUDE_FROM_ALL ON)
    set(build ${CMAKE_COMMAND} --build ${CMAKE_BINARY_DIR} --target ${program}_${name})
    if(CMAKE_CONFIGURATION_TYPES)
      list(APPEND build --config $<CONFIG>)
    endif()
    add_test(NAME "build mutant: ${name}" COMMAND ${build})
    # Two builds cannot share a tree, and each replaces the link to the shipped files, which other tests read.
    set_tests_properties("build mutant: ${name}" PROPERTIES FIXTURES_SETUP ${program}_${name} RUN_SERIAL ON)
    set_tests_properties("mutant: ${name}" PROPERTIES FIXTURES_REQUIRED ${program}_${name})
  endif()
endfunction()
