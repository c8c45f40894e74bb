cmake_minimum_required(VERSION 3.24)
project(unison LANGUAGES CXX)
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release CACHE STRING "Debug, Release or RelWithDebInfo" FORCE)
endif()

find_package(Conclave REQUIRED)

conclave_program(unison_conclave unison.cpp)  # add your behaviours, checkers and further protocols here
if(NOT CMAKE_EXPORT_COMPILE_COMMANDS)  # clang-tidy and clangd cannot read GCC's precompiled headers
  foreach(header core/catalog.hpp core/promises.hpp)
    target_precompile_headers(unison_conclave PRIVATE "$<$<COMPILE_LANGUAGE:CXX>:<${header}$<ANGLE-R>>")
  endforeach()
endif()

enable_testing()
add_test(NAME scenarios COMMAND unison_conclave test scenarios WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
file(GLOB mutants CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} tests/*.cmake)
foreach(mutant IN LISTS mutants)
  conclave_mutant(unison_conclave ${mutant} BUILD_IN_TEST)
endforeach()

# `conclave new variant` copies shipped protocols to variants/. They come last, so that no mutant compiles them again.
file(GLOB_RECURSE variants CONFIGURE_DEPENDS variants/*.cpp)
target_sources(unison_conclave PRIVATE ${variants})
