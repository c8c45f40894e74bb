// Lets `conclave/_interpreter/_open_files.py` report the uses of files to PythonReads.

#include <filesystem>

#include "python/cpython/native.hpp"
#include "simulator/scenario/python/python_reads.hpp"

namespace conclave::python {

namespace {

std::filesystem::path used_path(Arguments given) {
  const auto [path] = as<Bytes>(given[0]);
  return path;
}

const bool registered =
    add_native<1>("note_file_read", [](Arguments given) { python_reads().note_read(used_path(given)); }) &&
    add_native<1>("note_file_write", [](Arguments given) { python_reads().note_write(used_path(given)); }) &&
    add_native<1>("note_listing", [](Arguments given) { python_reads().note_listing(used_path(given)); });

}  // namespace

}  // namespace conclave::python
