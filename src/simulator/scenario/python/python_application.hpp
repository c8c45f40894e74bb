// Groups that run an unchanged Python program. Their protocol is part of the Python package (`conclave/_applications`),
// so the loader imports it, and has it read the program's files as inputs of the scenario.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "core/value.hpp"

namespace conclave {

struct Draft;

inline constexpr std::string_view kPythonApplication = "python_application";

/// The file that declares the protocol. Throws UserError if it is not installed.
std::filesystem::path application_module();
/// Whether any group of a scenario names the protocol.
bool has_application(const Value& document);

/// Takes valid options with absolute folders, and returns a hash of all that the application reads. Throws UserError.
using ApplicationReader = std::string (*)(const Value& options);
bool set_application_reader(ApplicationReader reader);

/// The entry of a group, in which an application has absolute folders. It also gets a disk, which stands for its
/// folder: faults then keep or erase both together.
Value with_application(Value entry, Draft& draft);
/// Reads the files of a group's application, and removes the disk that with_application() has added. Requires that the
/// group has no errors.
void complete_application(const Value& written, Draft& draft, Value& resolved);

/// Rewrites the paths in the entry of a group, for a file in `folder`. `resolved` has the options of its protocol.
void move_application(Value& entry, const Value& resolved, const std::filesystem::path& folder);
/// Visits the folders that the applications of a resolved scenario name.
void each_application_folder(Value& document, const std::function<void(std::string&)>& visit);

}  // namespace conclave
