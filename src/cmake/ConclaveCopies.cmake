# Keeps the copies that `conclave new variant` made in 0.8.0 to 0.10.0 from changing the library.
#
# Such a copy has a folder `private/` with headers whose types have the same names as the library's. The linker keeps
# one version of each inline function, so a header that differs from the library's would corrupt both the copy and its
# original. Once a project is configured, each such header is looked up in copied_headers.txt. The copy's sources are
# then compiled as the table says, and a header that is not in the table is an error.
include_guard(GLOBAL)

# The sources of all targets in a folder and below it, as absolute paths, and all those folders.
function(conclave_sources_below folder out_sources out_folders)
  set(sources "")
  set(folders ${folder})
  get_property(targets DIRECTORY ${folder} PROPERTY BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_property(own TARGET ${target} PROPERTY SOURCES)
    get_property(passed_on TARGET ${target} PROPERTY INTERFACE_SOURCES)
    foreach(source IN LISTS own passed_on)
      if(source MATCHES "^(\\$<.*:)?([^<>]+\\.(cpp|cc|cxx))>*$")  # also at the end of a generator expression
        get_filename_component(source "${CMAKE_MATCH_2}" ABSOLUTE BASE_DIR ${folder})
        list(APPEND sources "${source}")
      endif()
    endforeach()
  endforeach()
  get_property(children DIRECTORY ${folder} PROPERTY SUBDIRECTORIES)
  foreach(child IN LISTS children)
    conclave_sources_below(${child} child_sources child_folders)
    list(APPEND sources ${child_sources})
    list(APPEND folders ${child_folders})
  endforeach()
  list(REMOVE_DUPLICATES sources)
  set(${out_sources} "${sources}" PARENT_SCOPE)
  set(${out_folders} "${folders}" PARENT_SCOPE)
endfunction()

# The folders that hold one of the sources, at any depth, and have a subfolder `private`.
function(conclave_folders_with_private sources out)
  set(level ${sources})
  set(found "")
  while(level)
    list(TRANSFORM level REPLACE "/[^/]*$" "")
    list(FILTER level INCLUDE REGEX "/")
    list(REMOVE_DUPLICATES level)
    foreach(folder IN LISTS level)
      if(IS_DIRECTORY "${folder}/private")
        list(APPEND found "${folder}")
      endif()
    endforeach()
  endwhile()
  list(REMOVE_DUPLICATES found)
  set(${out} "${found}" PARENT_SCOPE)
endfunction()

# The headers in a folder's `private/` that come from Conclave, as paths below it. A project can have a folder of that
# name for its own purposes, so only the paths of the table count outside `variants/`.
function(conclave_copied_headers folder rows out)
  list(TRANSFORM rows REPLACE " .*" "" OUTPUT_VARIABLE candidates)
  if(folder MATCHES "/variants/[^/]+$")
    file(GLOB_RECURSE candidates RELATIVE "${folder}/private" "${folder}/private/*.hpp")
    list(FILTER candidates INCLUDE REGEX "^(behaviours|checkers|core|host|links|observe|outcomes|programs|protocols|words)/")
  endif()
  list(REMOVE_DUPLICATES candidates)
  set(headers "")
  foreach(header IN LISTS candidates)
    if(EXISTS "${folder}/private/${header}")
      file(STRINGS "${folder}/private/${header}" opens_namespace REGEX "namespace conclave")
      if(opens_namespace)
        list(APPEND headers ${header})
      endif()
    endif()
  endforeach()
  set(${out} "${headers}" PARENT_SCOPE)
endfunction()

# A digest of a header without its comments, includes and white space, so that a formatter does not change it.
function(conclave_code_digest file out)
  file(READ "${file}" code)
  string(REGEX REPLACE "//[^\n]*|#include[^\n]*|/\\*[^*]*\\*+([^/*][^*]*\\*+)*/" "" code "${code}")
  string(REGEX REPLACE "[ \t\r\n]+" "" code "${code}")
  string(SHA256 digest "${code}")
  string(SUBSTRING ${digest} 0 16 digest)
  set(${out} ${digest} PARENT_SCOPE)
endfunction()

# The sources that lie in a copy's folder, or include a file from it.
function(conclave_sources_of_copy copy sources out)
  get_filename_component(name "${copy}" NAME)
  set(found "")
  foreach(source IN LISTS sources)
    cmake_path(IS_PREFIX copy "${source}" is_inside)
    set(includes "")
    if(NOT is_inside AND EXISTS "${source}")
      file(STRINGS "${source}" includes REGEX "^#include \"(.*/)?${name}/")
    endif()
    if(is_inside OR includes)
      list(APPEND found "${source}")
    endif()
  endforeach()
  set(${out} "${found}" PARENT_SCOPE)
endfunction()

# Writes a header that defines the library's version of a type. It then includes the copy's version under another name,
# after which `#pragma once` makes the copy's own includes of that file do nothing.
function(conclave_write_replacement file header type out)
  string(MD5 name "${file}")
  set(replacement ${CMAKE_BINARY_DIR}/conclave_copies/${name}.hpp)
  file(CONFIGURE OUTPUT ${replacement} @ONLY CONTENT [[
#pragma once
#include <@header@>
#define @type@ Replaced@type@_@name@
#include "@file@"
#undef @type@
]])
  set(${out} ${replacement} PARENT_SCOPE)
endfunction()

function(conclave_adapt_copied_header copy header rows sources folders)
  set(file "${copy}/private/${header}")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${file}")
  conclave_code_digest("${file}" digest)
  list(FILTER rows INCLUDE REGEX "^${header} [^ ]+ ${digest} ")
  if(NOT rows)
    message(SEND_ERROR
      "${file} does not match Conclave's library, which has types and functions of the same names. Linking both would "
      "corrupt the copy and the shipped components.\n"
      "If you have edited this file, restore it. Otherwise, or to keep the edit, make a new copy with `conclave new variant`, "
      "move your changes there, and remove ${copy}. All files of a new copy can be edited.")
    return()
  endif()
  string(REPLACE " " ";" names "${rows}")
  list(POP_FRONT names header release digest treatment)
  if(treatment STREQUAL "rename")
    conclave_sources_of_copy("${copy}" "${sources}" users)
    list(TRANSFORM names REPLACE ".+" "\\0=\\0_${digest}")
    set_property(SOURCE ${users} DIRECTORY ${folders} APPEND PROPERTY COMPILE_DEFINITIONS ${names})
  elseif(treatment STREQUAL "replace")
    conclave_sources_of_copy("${copy}" "${sources}" users)
    conclave_write_replacement("${file}" ${header} ${names} replacement)
    set_property(SOURCE ${users} DIRECTORY ${folders} APPEND PROPERTY COMPILE_OPTIONS "-include${replacement}")
  endif()
endfunction()

function(conclave_adapt_copies)
  file(STRINGS ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/copied_headers.txt rows REGEX "^[a-z]")
  conclave_sources_below(${CMAKE_SOURCE_DIR} sources folders)
  conclave_folders_with_private("${sources}" copies)
  foreach(copy IN LISTS copies)
    conclave_copied_headers("${copy}" "${rows}" headers)
    foreach(header IN LISTS headers)
      conclave_adapt_copied_header("${copy}" ${header} "${rows}" "${sources}" "${folders}")
    endforeach()
  endforeach()
endfunction()

# A project adds its copies to its program after conclave_program(), so they are known only at the end.
cmake_language(DEFER DIRECTORY ${CMAKE_SOURCE_DIR} CALL conclave_adapt_copies)
