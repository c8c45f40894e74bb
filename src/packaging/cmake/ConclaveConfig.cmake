# find_package(Conclave): the targets Conclave::Conclave and Conclave::Library, and the function conclave_program().
# Everything is found from this file's own place, lib/cmake/Conclave, so the installed folder can be moved.

cmake_minimum_required(VERSION 3.22)
include(CMakeFindDependencyMacro)
find_dependency(PkgConfig)
find_dependency(Threads)
find_dependency(fmt)
find_dependency(yaml-cpp)
find_dependency(SQLiteCpp)
find_dependency(nlohmann_json)
find_dependency(Eigen3)
pkg_check_modules(CONCLAVE_NEEDS REQUIRED QUIET IMPORTED_TARGET simgrid libsodium libxxhash libzstd zlib duktape
                  libutf8proc pugixml libseccomp)

get_filename_component(CONCLAVE_PREFIX ${CMAKE_CURRENT_LIST_DIR}/../../.. REALPATH)
include(${CMAKE_CURRENT_LIST_DIR}/ConclaveProgram.cmake)

# Archives are linked whole, because components register themselves and a linker would drop files that nothing calls.
function(conclave_import_target target)
  if(TARGET ${target})
    return()
  endif()
  list(TRANSFORM ARGN PREPEND ${CONCLAVE_PREFIX}/lib/ OUTPUT_VARIABLE archives)
  set(yaml yaml-cpp)
  if(TARGET yaml-cpp::yaml-cpp)  # since version 0.8
    set(yaml yaml-cpp::yaml-cpp)
  endif()
  add_library(${target} INTERFACE IMPORTED)
  target_compile_features(${target} INTERFACE cxx_std_20)
  target_compile_options(${target} INTERFACE -ffp-contract=off)
  target_include_directories(${target} INTERFACE ${CONCLAVE_PREFIX}/include/conclave)
  target_link_libraries(${target} INTERFACE
    -Wl,--whole-archive ${archives} -Wl,--no-whole-archive
    PkgConfig::CONCLAVE_NEEDS fmt::fmt ${yaml} SQLiteCpp nlohmann_json::nlohmann_json Eigen3::Eigen Threads::Threads
    ${CMAKE_DL_LIBS})
  set_target_properties(${target} PROPERTIES INTERFACE_LINK_DEPENDS "${archives}" CONCLAVE_SHARE ${CONCLAVE_PREFIX}/share/conclave)
  set_target_properties(${target} PROPERTIES CONCLAVE_LOADS "${CONCLAVE_NEEDS_LINK_LIBRARIES}")  # see load_order.cmake
endfunction()
conclave_import_target(Conclave::Conclave libconclave.a libconclave_main.a)
conclave_import_target(Conclave::Library libconclave.a)
