// Runs scenarios from C++.
#pragma once
