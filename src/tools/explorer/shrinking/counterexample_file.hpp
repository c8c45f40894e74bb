// Builds the scenario file of a counterexample: the user's document, with faults added and the failure under `expect`.
//
// The saved file should pass once the bug is fixed. After a violation of safety, it therefore has no further faults or
// requests, and runs long enough for a repaired protocol to finish. The checks of a regression test may be untested,
// because a repaired protocol may rightly decide nothing under its faults.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "core/value.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// Returns the file's document with its includes, changed by each `path=value`. It reports no errors.
Value overridden_document(const std::filesystem::path& file, const std::vector<std::string>& set);
/// Returns overridden_document() without `explore`, so that a counterexample is not searched again. Requires that the
/// file can be loaded.
Value own_document(const std::filesystem::path& file, const std::vector<std::string>& set);

/// Rewrites the names of the document's files and programs for a file at `out`. `inputs` has recorded the loading of
/// `scenario`.
void move_document(Value& document, const Scenario& scenario, const InputRecord& inputs,
                   const std::filesystem::path& out);

/// The entries of the document's `faults`.
std::vector<Value> faults_in(const Value& document);

/// Sets `expect` to say that this check fails with this detail. `causes` has the sentences that explain each fault.
void expect_failure(Value& document, const std::string& check, const std::string& detail,
                    const std::vector<std::vector<std::string>>& causes);

/// Lets a run pass in which the check has no violation, even if the changed faults leave it without a case.
void expect_no_violation(Value& document, const std::string& check);

/// Turns a document from expect_failure() into a regression test, which `conclave test` fails until the bug is fixed.
Value expect_pass(Value document);

/// Writes a comment and the document. If that fails, it prints them to standard error, so that the counterexample is
/// not lost, and throws OutputError.
void write_counterexample(const std::filesystem::path& file, const std::string& comment, const Value& document);

}  // namespace conclave
